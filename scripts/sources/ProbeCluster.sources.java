// Generated for scripts/ProbeCluster.java by './jbang format'. Do not edit.
//SOURCES ../lib/cluster/probe/Probe.java
//SOURCES ../lib/cluster/probe/ProbeAnswer.java
//SOURCES ../lib/cluster/probe/ProbeClients.java
//SOURCES ../lib/cluster/probe/ProbeCoordinators.java
//SOURCES ../lib/cluster/probe/ProbeMetadata.java
//SOURCES ../lib/cluster/probe/ProbeRecords.java
//SOURCES ../lib/cluster/probe/ProbeTable.java
//SOURCES ../lib/core/cli/Cli.java
//SOURCES ../lib/core/cli/Endpoint.java
//SOURCES ../lib/core/cli/EventRecords.java
//SOURCES ../lib/core/cli/HelpLayout.java
//SOURCES ../lib/core/cli/InputParser.java
//SOURCES ../lib/core/cli/Invocation.java
//SOURCES ../lib/core/cli/Numbers.java
//SOURCES ../lib/core/cli/StandardStream.java
//SOURCES ../lib/core/cli/TerminalWidth.java
//SOURCES ../lib/core/events/EventFields.java
