// Generated for scripts/MergeLatency.java by './jbang format'. Do not edit.
//SOURCES Messages.sources.java
//FILES report-messages.properties=../lib/analysis/report/report-messages.properties
//FILES report-messages_ru.properties=../lib/analysis/report/report-messages_ru.properties
//SOURCES ../lib/analysis/report/LatencyFile.java
//SOURCES ../lib/analysis/report/ReportTranslator.java
//SOURCES ../lib/core/cli/FilePart.java
//SOURCES ../lib/core/cli/LineLimitStream.java
//SOURCES ../lib/core/cli/PipeLimitStream.java
//SOURCES ../lib/core/cli/TextFile.java
//SOURCES ../lib/core/cli/TextTable.java
//SOURCES ../lib/core/cli/WithoutConnection.java
