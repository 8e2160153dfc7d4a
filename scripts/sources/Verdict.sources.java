// Generated for scripts/lib/checks/verdict/Verdict.java by './jbang format'. Do not edit.
//SOURCES Cli.sources.java
//SOURCES ../lib/checks/verdict/Check.java
//SOURCES ../lib/checks/verdict/CheckResult.java
//SOURCES ../lib/checks/verdict/Count.java
//SOURCES ../lib/checks/verdict/Findings.java
//SOURCES ../lib/checks/verdict/LastLine.java
//SOURCES ../lib/checks/verdict/Result.java
//SOURCES ../lib/checks/verdict/Verdict.java
//SOURCES ../lib/core/cli/TextTable.java
//SOURCES ../lib/core/events/EventFields.java
