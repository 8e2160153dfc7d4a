// Generated for scripts/lib/core/cli/Messages.java by './jbang format'. Do not edit.
//SOURCES Cli.sources.java
//SOURCES ../lib/core/cli/Messages.java
//SOURCES ../lib/core/cli/Plurals.java
