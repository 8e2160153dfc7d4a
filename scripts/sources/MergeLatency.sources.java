// Generated for scripts/MergeLatency.java by './jbang format'. Do not edit.
//SOURCES ../lib/analysis/report/LatencyFile.java
//SOURCES ../lib/analysis/report/ReportTranslator.java
//SOURCES ../lib/core/cli/Cli.java
//SOURCES ../lib/core/cli/Endpoint.java
//SOURCES ../lib/core/cli/EventRecords.java
//SOURCES ../lib/core/cli/FormerOptions.java
//SOURCES ../lib/core/cli/HelpLayout.java
//SOURCES ../lib/core/cli/InputParser.java
//SOURCES ../lib/core/cli/Invocation.java
//SOURCES ../lib/core/cli/Messages.java
//SOURCES ../lib/core/cli/Numbers.java
//SOURCES ../lib/core/cli/Plurals.java
//SOURCES ../lib/core/cli/StandardStream.java
//SOURCES ../lib/core/cli/TerminalWidth.java
//SOURCES ../lib/core/cli/TextFile.java
//FILES report-messages.properties=../lib/analysis/report/report-messages.properties
//FILES report-messages_ru.properties=../lib/analysis/report/report-messages_ru.properties
