// Generated for scripts/WatchLeaders.java by './jbang format'. Do not edit.
//SOURCES ../lib/cluster/leaders/LeaderLink.java
//SOURCES ../lib/cluster/leaders/LeaderView.java
//SOURCES ../lib/cluster/leaders/LeaderWatch.java
//SOURCES ../lib/core/cli/BrokenPipeDetector.java
//SOURCES ../lib/core/cli/Cli.java
//SOURCES ../lib/core/cli/Endpoint.java
//SOURCES ../lib/core/cli/EventRecords.java
//SOURCES ../lib/core/cli/HelpLayout.java
//SOURCES ../lib/core/cli/InputParser.java
//SOURCES ../lib/core/cli/Invocation.java
//SOURCES ../lib/core/cli/NetworkClients.java
//SOURCES ../lib/core/cli/Numbers.java
//SOURCES ../lib/core/cli/StandardStream.java
//SOURCES ../lib/core/cli/TerminalWidth.java
//SOURCES ../lib/core/events/ControllerEvent.java
//SOURCES ../lib/core/events/LeaderEvent.java
