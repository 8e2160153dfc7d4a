// Generated for scripts/CheckReplicas.java by './jbang format'. Do not edit.
//SOURCES ReplicaCheck.sources.java
//SOURCES ../lib/checks/verdict/OverallVerdict.java
//SOURCES ../lib/checks/verdict/VerdictOutput.java
//SOURCES ../lib/checks/verdict/VerdictRule.java
