// Generated for scripts/CheckDelivery.java by './jbang format'. Do not edit.
//SOURCES DeliveryCheck.sources.java
//SOURCES ReportedStoredCheck.sources.java
//SOURCES OwnFiles.sources.java
//RUNTIME_OPTIONS "-Dkraft-lab.cache=${user.home}/.cache/kraft-lab-aot/${kraft-lab-name:script}.aot"
//RUNTIME_OPTIONS "-XX:DumpLoadedClassList=${user.home}/.cache/kraft-lab-aot/${kraft-lab-name:script}.aot.list"
//RUNTIME_OPTIONS "-XX:SharedArchiveFile=${user.home}/.cache/kraft-lab-aot/${kraft-lab-name:script}.aot"
//RUNTIME_OPTIONS -XX:+VerifySharedSpaces -XX:-PrintWarnings -XX:-AutoCreateSharedArchive
//SOURCES ../lib/checks/delivery/DeliveryTestCases.java
//SOURCES ../lib/checks/delivery/JoinedLedgers.java
//SOURCES ../lib/checks/delivery/LedgerKind.java
//SOURCES ../lib/checks/delivery/LedgersByKind.java
//SOURCES ../lib/checks/stored/ResultWriter.java
//SOURCES ../lib/checks/stored/UncheckedTrafficWriter.java
//SOURCES ../lib/checks/verdict/JUnitReport.java
//SOURCES ../lib/checks/verdict/OverallVerdict.java
//SOURCES ../lib/checks/verdict/VerdictRule.java
//SOURCES ../lib/core/cli/RegexConverter.java
//SOURCES ../lib/core/os/EarlierResult.java
//SOURCES ../lib/options/checks/JUnitOption.java
//SOURCES ../lib/options/checks/StoredOptions.java
//SOURCES ../lib/options/checks/TimeConverter.java
//SOURCES ../lib/options/checks/TopicOption.java
//SOURCES ../lib/options/checks/VerdictOutput.java
