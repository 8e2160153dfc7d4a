// Generated for scripts/FindMaxRate.java by './jbang format'. Do not edit.
//SOURCES Cli.sources.java
//SOURCES ../PerfTest.java
//SOURCES ../lib/clients/perf/LoadSeries.java
//SOURCES ../lib/core/cli/ClientHints.java
//SOURCES ../lib/core/events/EventFields.java
