// Generated for scripts/Outages.java by './jbang format'. Do not edit.
//SOURCES OutageAnalysis.sources.java
//SOURCES Verdict.sources.java
//SOURCES OwnFiles.sources.java
//SOURCES ../lib/analysis/outage/OutageChart.java
//SOURCES ../lib/analysis/outage/OutageGate.java
//SOURCES ../lib/analysis/outage/OutageSummary.java
//SOURCES ../lib/analysis/outage/OutageTable.java
//SOURCES ../lib/checks/verdict/JUnitReport.java
//SOURCES ../lib/core/cli/Markdown.java
//SOURCES ../lib/core/cli/StatusArea.java
//SOURCES ../lib/core/cli/Terminal.java
//SOURCES ../lib/core/cli/WithoutConnection.java
//SOURCES ../lib/core/os/EarlierResult.java
//SOURCES ../lib/core/util/Phrases.java
//SOURCES ../lib/options/checks/JUnitOption.java
