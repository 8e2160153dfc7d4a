// Generated for scripts/lib/cluster/runtime/NodeControl.java by './jbang format'. Do not edit.
//SOURCES Access.sources.java
//SOURCES ../lib/cluster/runtime/NodeControl.java
//SOURCES ../lib/core/cli/Session.java
//SOURCES ../lib/core/connection/ClusterConnection.java
//SOURCES ../lib/core/events/FaultEvent.java
//SOURCES ../lib/core/events/RestoredEvent.java
//SOURCES ../lib/core/util/Notices.java
//SOURCES ../lib/core/util/Reporter.java
