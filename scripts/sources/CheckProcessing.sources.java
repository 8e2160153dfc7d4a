// Generated for scripts/CheckProcessing.java by './jbang format'. Do not edit.
//SOURCES ProcessingChecker.sources.java
//SOURCES ../lib/checks/stored/ResultWriter.java
//SOURCES ../lib/checks/verdict/JUnitReport.java
//SOURCES ../lib/checks/verdict/OverallVerdict.java
//SOURCES ../lib/checks/verdict/ShortVerdict.java
//SOURCES ../lib/checks/verdict/VerdictRule.java
//SOURCES ../lib/core/os/EarlierResult.java
//SOURCES ../lib/options/checks/JUnitOption.java
//SOURCES ../lib/options/checks/VerdictOutput.java
