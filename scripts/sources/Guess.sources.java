// Generated for scripts/Guess.java by './jbang format'. Do not edit.
//SOURCES Guesses.sources.java
//SOURCES ../lib/core/cli/Terminal.java
//SOURCES ../lib/core/cli/WithoutConnection.java
