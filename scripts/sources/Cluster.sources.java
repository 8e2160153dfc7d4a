// Generated for scripts/Cluster.java by './jbang format'. Do not edit.
//SOURCES EmbeddedCluster.sources.java
//FILES log-messages.properties=../lib/cluster/logs/log-messages.properties
//FILES log-messages_ru.properties=../lib/cluster/logs/log-messages_ru.properties
//SOURCES ../lib/cluster/embedded/ClusterStatus.java
//SOURCES ../lib/cluster/embedded/HiddenFaults.java
//SOURCES ../lib/cluster/embedded/NodeLog.java
//SOURCES ../lib/cluster/logs/LogClock.java
//SOURCES ../lib/cluster/logs/LogExplainer.java
//SOURCES ../lib/cluster/logs/LogLines.java
//SOURCES ../lib/cluster/logs/LogReplay.java
//SOURCES ../lib/cluster/logs/LogSummary.java
//SOURCES ../lib/cluster/logs/LogTime.java
//SOURCES ../lib/core/cli/Messages.java
//SOURCES ../lib/core/cli/Plurals.java
//SOURCES ../lib/core/cli/TextFile.java
