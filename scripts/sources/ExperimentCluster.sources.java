// Generated for scripts/lib/cluster/runtime/ExperimentCluster.java by './jbang format'. Do not edit.
//SOURCES NodeControl.sources.java
//SOURCES LocalCluster.sources.java
//SOURCES Messages.sources.java
//FILES experiment-messages.properties=../lib/cluster/runtime/experiment-messages.properties
//FILES experiment-messages_ru.properties=../lib/cluster/runtime/experiment-messages_ru.properties
//SOURCES ../lib/cluster/network/PausedPorts.java
//SOURCES ../lib/cluster/runtime/ClusterRoles.java
//SOURCES ../lib/cluster/runtime/ExperimentCluster.java
