// Generated for scripts/ProbeCluster.java by './jbang format'. Do not edit.
//SOURCES Messages.sources.java
//FILES probe-messages.properties=../lib/cluster/probe/probe-messages.properties
//FILES probe-messages_ru.properties=../lib/cluster/probe/probe-messages_ru.properties
//SOURCES ../lib/cluster/probe/Probe.java
//SOURCES ../lib/cluster/probe/ProbeAnswer.java
//SOURCES ../lib/cluster/probe/ProbeClients.java
//SOURCES ../lib/cluster/probe/ProbeCoordinators.java
//SOURCES ../lib/cluster/probe/ProbeDetail.java
//SOURCES ../lib/cluster/probe/ProbeMetadata.java
//SOURCES ../lib/cluster/probe/ProbeRecords.java
//SOURCES ../lib/cluster/probe/ProbeTable.java
//SOURCES ../lib/core/connection/RoundTrip.java
//SOURCES ../lib/core/events/EventFields.java
//SOURCES ../lib/core/kafka/QuorumSample.java
