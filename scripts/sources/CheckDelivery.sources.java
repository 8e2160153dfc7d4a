// Generated for scripts/CheckDelivery.java by './jbang format'. Do not edit.
//SOURCES DeliveryCheck.sources.java
//SOURCES ReportedStoredCheck.sources.java
//SOURCES OwnFiles.sources.java
//SOURCES ../lib/checks/delivery/DeliveryTestCases.java
//SOURCES ../lib/checks/delivery/UncheckedTraffic.java
//SOURCES ../lib/checks/reported/LineSplitter.java
//SOURCES ../lib/checks/reported/LogFiles.java
//SOURCES ../lib/checks/reported/OutputBursts.java
//SOURCES ../lib/checks/reported/ProgramOutput.java
//SOURCES ../lib/checks/reported/RotatedFiles.java
//SOURCES ../lib/checks/reported/StoredOptions.java
//SOURCES ../lib/checks/verdict/JUnitReport.java
//SOURCES ../lib/checks/verdict/OverallVerdict.java
//SOURCES ../lib/checks/verdict/VerdictOutput.java
//SOURCES ../lib/checks/verdict/VerdictRule.java
//SOURCES ../lib/core/cli/RegexConverter.java
