// Generated for scripts/ConsumerPerf.java by './jbang format'. Do not edit.
//SOURCES Cli.sources.java
//RUNTIME_OPTIONS "-Dkraft-lab.cache=${user.home}/.cache/kraft-lab-aot/${kraft-lab-name:script}.aot"
//RUNTIME_OPTIONS "-XX:DumpLoadedClassList=${user.home}/.cache/kraft-lab-aot/${kraft-lab-name:script}.aot.list"
//RUNTIME_OPTIONS "-XX:SharedArchiveFile=${user.home}/.cache/kraft-lab-aot/${kraft-lab-name:script}.aot"
//RUNTIME_OPTIONS -XX:+VerifySharedSpaces -XX:-PrintWarnings -XX:-AutoCreateSharedArchive
//SOURCES ../lib/clients/group/GroupProtocol.java
//SOURCES ../lib/clients/group/GroupSettings.java
//SOURCES ../lib/clients/group/ProcessingMode.java
//SOURCES ../lib/clients/perf/Consumption.java
//SOURCES ../lib/clients/perf/RebalanceClock.java
//SOURCES ../lib/clients/perf/RecordCheck.java
//SOURCES ../lib/clients/perf/TopicRun.java
//SOURCES ../lib/core/cli/ByteSize.java
//SOURCES ../lib/core/cli/ClientHints.java
//SOURCES ../lib/core/cli/RegexConverter.java
//SOURCES ../lib/core/cli/Terminal.java
//SOURCES ../lib/core/events/EventFields.java
//SOURCES ../lib/core/util/Phrases.java
//SOURCES ../lib/steps/perftest/Formats.java
//SOURCES ../lib/steps/perftest/Latencies.java
//SOURCES ../lib/steps/perftest/LatencyKind.java
//SOURCES ../lib/steps/perftest/LoadResult.java
//SOURCES ../lib/steps/perftest/LoadSummary.java
//SOURCES ../lib/steps/perftest/Objective.java
//SOURCES ../lib/steps/perftest/ObjectiveParser.java
