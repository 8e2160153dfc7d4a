// Generated for scripts/CompareSettings.java by './jbang format'. Do not edit.
//SOURCES LoadTest.sources.java
//SOURCES Cli.sources.java
//SOURCES ../lib/core/cli/ByteSize.java
//SOURCES ../lib/core/cli/TextTable.java
//SOURCES ../lib/core/events/EventFields.java
//SOURCES ../lib/core/util/Spread.java
//SOURCES ../lib/options/clients/LoadSeries.java
//SOURCES ../lib/steps/perftest/ContentOptions.java
//SOURCES ../lib/steps/perftest/LoadOptions.java
//SOURCES ../lib/steps/perftest/LoadWarnings.java
//SOURCES ../lib/steps/perftest/PayloadFile.java
//SOURCES ../lib/steps/perftest/ProducerOptions.java
//SOURCES ../lib/steps/perftest/SizesParser.java
