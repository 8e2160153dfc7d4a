// Generated for scripts/lib/cluster/runtime/NodeControl.java by './jbang format'. Do not edit.
//SOURCES Cli.sources.java
//SOURCES ../KillNode.java
//SOURCES ../lib/cluster/runtime/NodeControl.java
//SOURCES ../lib/core/events/FaultEvent.java
//SOURCES ../lib/core/events/RestoredEvent.java
