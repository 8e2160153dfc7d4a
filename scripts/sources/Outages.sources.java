// Generated for scripts/Outages.java by './jbang format'. Do not edit.
//SOURCES OutageAnalysis.sources.java
//SOURCES Verdict.sources.java
//SOURCES OwnFiles.sources.java
//RUNTIME_OPTIONS "-Dkraft-lab.cache=${user.home}/.cache/kraft-lab-aot/${kraft-lab-name:script}.aot"
//RUNTIME_OPTIONS "-XX:DumpLoadedClassList=${user.home}/.cache/kraft-lab-aot/${kraft-lab-name:script}.aot.list"
//RUNTIME_OPTIONS "-XX:SharedArchiveFile=${user.home}/.cache/kraft-lab-aot/${kraft-lab-name:script}.aot"
//RUNTIME_OPTIONS -XX:+VerifySharedSpaces -XX:-PrintWarnings -XX:-AutoCreateSharedArchive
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
