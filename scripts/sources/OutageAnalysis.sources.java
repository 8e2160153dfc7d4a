// Generated for scripts/lib/analysis/outage/OutageAnalysis.java by './jbang format'. Do not edit.
//SOURCES Outage.sources.java
//SOURCES ../lib/analysis/outage/Division.java
//SOURCES ../lib/analysis/outage/GroupAnalysis.java
//SOURCES ../lib/analysis/outage/GroupStalls.java
//SOURCES ../lib/analysis/outage/OutageAnalysis.java
//SOURCES ../lib/analysis/outage/OutageCauses.java
//SOURCES ../lib/analysis/outage/OutageFindings.java
//SOURCES ../lib/analysis/outage/OutageMoments.java
//SOURCES ../lib/analysis/outage/OutageWaits.java
//SOURCES ../lib/analysis/outage/Proof.java
//SOURCES ../lib/analysis/outage/WriteRecovery.java
//SOURCES ../lib/clients/group/GroupHistory.java
//SOURCES ../lib/core/util/Spread.java
