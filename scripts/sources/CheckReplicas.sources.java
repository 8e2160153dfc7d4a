// Generated for scripts/CheckReplicas.java by './jbang format'. Do not edit.
//SOURCES ReplicaCheck.sources.java
//SOURCES ../lib/checks/stored/ReplicaResultWriter.java
//SOURCES ../lib/checks/verdict/OverallVerdict.java
//SOURCES ../lib/checks/verdict/VerdictRule.java
//SOURCES ../lib/core/cli/NamedCluster.java
//SOURCES ../lib/options/checks/JUnitOption.java
//SOURCES ../lib/options/checks/VerdictOutput.java
//SOURCES ../lib/options/cluster/NodesFolder.java
