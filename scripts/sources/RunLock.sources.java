// Generated for scripts/lib/core/os/RunLock.java by './jbang format'. Do not edit.
//SOURCES OwnFiles.sources.java
//SOURCES ../lib/core/os/LocalProcess.java
//SOURCES ../lib/core/os/Platform.java
//SOURCES ../lib/core/os/ProcessStat.java
//SOURCES ../lib/core/os/RecordedProcess.java
//SOURCES ../lib/core/os/RunLock.java
