// Generated for scripts/lib/checks/log/TopicReader.java by './jbang format'. Do not edit.
//SOURCES Verdict.sources.java
//SOURCES ../lib/checks/log/ClusterTopic.java
//SOURCES ../lib/checks/log/LogCheck.java
//SOURCES ../lib/checks/log/LogConsumer.java
//SOURCES ../lib/checks/log/LogEnds.java
//SOURCES ../lib/checks/log/ReplicaEnds.java
//SOURCES ../lib/checks/log/TopicQuery.java
//SOURCES ../lib/checks/log/TopicReader.java
//SOURCES ../lib/checks/log/TopicSource.java
//SOURCES ../lib/checks/verdict/CheckContext.java
//SOURCES ../lib/checks/verdict/Quantity.java
//SOURCES ../lib/core/cli/Terminal.java
//SOURCES ../lib/core/connection/KafkaSettings.java
//SOURCES ../lib/core/connection/OffsetRequests.java
//SOURCES ../lib/core/connection/RoundTrip.java
