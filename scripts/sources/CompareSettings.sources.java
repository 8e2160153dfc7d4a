// Generated for scripts/CompareSettings.java by './jbang format'. Do not edit.
//SOURCES ../PerfTest.java
//SOURCES ../lib/core/cli/Endpoint.java
//SOURCES ../lib/core/cli/EventRecords.java
//SOURCES ../lib/core/cli/ExitCodes.java
//SOURCES ../lib/core/cli/Failures.java
//SOURCES ../lib/core/cli/HelpLayout.java
//SOURCES ../lib/core/cli/Invocation.java
//SOURCES ../lib/core/cli/OptionGroups.java
//SOURCES ../lib/core/cli/Output.java
//SOURCES ../lib/core/cli/StandardStream.java
//SOURCES ../lib/core/cli/TerminalWidth.java
//SOURCES ../lib/core/events/EventFields.java
//SOURCES ../lib/core/util/Spread.java
