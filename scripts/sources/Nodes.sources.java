// Generated for scripts/Nodes.java by './jbang format'. Do not edit.
//SOURCES ../KillNode.java
//SOURCES ../lib/cluster/embedded/HiddenFaults.java
//SOURCES ../lib/cluster/embedded/LinkEvents.java
//SOURCES ../lib/cluster/network/Link.java
//SOURCES ../lib/cluster/network/LinkRules.java
//SOURCES ../lib/core/cli/Cli.java
//SOURCES ../lib/core/cli/Endpoint.java
//SOURCES ../lib/core/cli/EventRecords.java
//SOURCES ../lib/core/cli/HelpLayout.java
//SOURCES ../lib/core/cli/InputParser.java
//SOURCES ../lib/core/cli/Numbers.java
//SOURCES ../lib/core/cli/TextTable.java
//SOURCES ../lib/core/events/LinkEvent.java
//SOURCES ../lib/core/events/NodeEvent.java
//SOURCES ../lib/core/os/LocalProcess.java
//SOURCES ../lib/core/os/OwnFiles.java
//SOURCES ../lib/core/os/RunLock.java
