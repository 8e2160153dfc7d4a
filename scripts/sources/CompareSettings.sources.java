// Generated for scripts/CompareSettings.java by './jbang format'. Do not edit.
//SOURCES FindMaxRate.sources.java
//SOURCES ../lib/core/cli/TextTable.java
//SOURCES ../lib/core/util/Spread.java
