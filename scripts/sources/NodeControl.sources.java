// Generated for scripts/lib/cluster/runtime/NodeControl.java by './jbang format'. Do not edit.
//SOURCES Access.sources.java
//SOURCES ../lib/cluster/runtime/NodeControl.java
//SOURCES ../lib/core/events/FaultEvent.java
//SOURCES ../lib/core/events/RestoredEvent.java
