// Generated for scripts/lib/core/os/OwnFiles.java by './jbang format'. Do not edit.
//SOURCES Cli.sources.java
//SOURCES ../lib/core/cli/OperatingSystem.java
//SOURCES ../lib/core/cli/WindowsAcl.java
//SOURCES ../lib/core/os/OwnFiles.java
