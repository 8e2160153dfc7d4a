// Generated for scripts/Nodes.java by './jbang format'. Do not edit.
//SOURCES NodeControl.sources.java
//SOURCES RunLock.sources.java
//SOURCES ../lib/cluster/embedded/HiddenFaults.java
//SOURCES ../lib/cluster/embedded/LinkEvents.java
//SOURCES ../lib/cluster/network/Link.java
//SOURCES ../lib/cluster/network/LinkRouting.java
//SOURCES ../lib/cluster/network/LinkRules.java
//SOURCES ../lib/core/cli/TextTable.java
//SOURCES ../lib/core/events/LinkEvent.java
//SOURCES ../lib/core/events/NodeEvent.java
//SOURCES ../lib/steps/killnode/AccessOptions.java
