// Generated for scripts/WatchLeaders.java by './jbang format'. Do not edit.
//SOURCES Cli.sources.java
//SOURCES ../lib/cluster/leaders/LeaderLink.java
//SOURCES ../lib/cluster/leaders/LeaderView.java
//SOURCES ../lib/cluster/leaders/LeaderWatch.java
//SOURCES ../lib/core/cli/BrokenPipeDetector.java
//SOURCES ../lib/core/connection/NetworkClients.java
//SOURCES ../lib/core/connection/RoundTrip.java
//SOURCES ../lib/core/events/ControllerEvent.java
//SOURCES ../lib/core/events/LeaderEvent.java
//SOURCES ../lib/core/observer/QuorumQuery.java
