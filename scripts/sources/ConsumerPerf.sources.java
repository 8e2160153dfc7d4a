// Generated for scripts/ConsumerPerf.java by './jbang format'. Do not edit.
//SOURCES Cli.sources.java
//SOURCES ../PerfTest.java
//SOURCES ../lib/clients/perf/Consumption.java
//SOURCES ../lib/clients/perf/RebalanceClock.java
//SOURCES ../lib/clients/perf/RecordCheck.java
//SOURCES ../lib/clients/perf/TopicRun.java
//SOURCES ../lib/core/cli/ByteSize.java
//SOURCES ../lib/core/cli/ClientHints.java
//SOURCES ../lib/core/cli/RegexConverter.java
//SOURCES ../lib/core/cli/Terminal.java
//SOURCES ../lib/core/events/EventFields.java
