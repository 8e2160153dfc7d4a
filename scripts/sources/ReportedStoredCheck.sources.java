// Generated for scripts/lib/checks/reported/ReportedStoredCheck.java by './jbang format'. Do not edit.
//SOURCES TopicReader.sources.java
//SOURCES ../lib/checks/log/EndOffsets.java
//SOURCES ../lib/checks/reported/IdEncoding.java
//SOURCES ../lib/checks/reported/IdSuggestion.java
//SOURCES ../lib/checks/reported/LenientText.java
//SOURCES ../lib/checks/reported/RecordContent.java
//SOURCES ../lib/checks/reported/RecordId.java
//SOURCES ../lib/checks/reported/RepeatedIds.java
//SOURCES ../lib/checks/reported/ReportedAnomaly.java
//SOURCES ../lib/checks/reported/ReportedRecords.java
//SOURCES ../lib/checks/reported/ReportedRecordsCheck.java
//SOURCES ../lib/checks/reported/ReportedStoredCheck.java
//SOURCES ../lib/checks/reported/ReportedVerdict.java
//SOURCES ../lib/checks/reported/TopicMatches.java
//SOURCES ../lib/checks/verdict/StoredFields.java
//SOURCES ../lib/core/util/Guarantee.java
