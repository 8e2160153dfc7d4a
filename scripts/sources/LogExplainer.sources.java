// Generated for scripts/lib/cluster/logs/LogExplainer.java by './jbang format'. Do not edit.
//SOURCES Messages.sources.java
//FILES log-messages.properties=../lib/cluster/logs/log-messages.properties
//FILES log-messages_ru.properties=../lib/cluster/logs/log-messages_ru.properties
//SOURCES ../lib/cluster/logs/LogClock.java
//SOURCES ../lib/cluster/logs/LogExplainer.java
//SOURCES ../lib/cluster/logs/LogLines.java
//SOURCES ../lib/cluster/logs/LogReplay.java
//SOURCES ../lib/cluster/logs/LogSummary.java
//SOURCES ../lib/cluster/logs/LogTime.java
