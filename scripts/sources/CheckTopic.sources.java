// Generated for scripts/CheckTopic.java by './jbang format'. Do not edit.
//SOURCES TopicReader.sources.java
//SOURCES OwnFiles.sources.java
//SOURCES ../lib/checks/stored/ResultWriter.java
//SOURCES ../lib/checks/topic/KeyTable.java
//SOURCES ../lib/checks/topic/TopicContents.java
//SOURCES ../lib/checks/topic/TopicVerdict.java
//SOURCES ../lib/checks/verdict/JUnitReport.java
//SOURCES ../lib/checks/verdict/OverallVerdict.java
//SOURCES ../lib/checks/verdict/ShortVerdict.java
//SOURCES ../lib/checks/verdict/StoredFields.java
//SOURCES ../lib/checks/verdict/VerdictRule.java
//SOURCES ../lib/core/cli/RegexConverter.java
//SOURCES ../lib/core/os/EarlierResult.java
//SOURCES ../lib/options/checks/JUnitOption.java
//SOURCES ../lib/options/checks/VerdictOutput.java
