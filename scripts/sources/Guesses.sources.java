// Generated for scripts/lib/teaching/grade/Guesses.java by './jbang format'. Do not edit.
//SOURCES OutageAnalysis.sources.java
//FILES former-mystery-texts.properties=../lib/teaching/mystery/former-mystery-texts.properties
//FILES former-mystery-texts_ru.properties=../lib/teaching/mystery/former-mystery-texts_ru.properties
//FILES mystery-messages.properties=../lib/teaching/mystery/mystery-messages.properties
//FILES mystery-messages_ru.properties=../lib/teaching/mystery/mystery-messages_ru.properties
//SOURCES ../lib/core/cli/OperatingSystem.java
//SOURCES ../lib/steps/killnode/RuntimeKind.java
//SOURCES ../lib/teaching/grade/Guesses.java
//SOURCES ../lib/teaching/mystery/InterruptibleLineReader.java
//SOURCES ../lib/teaching/mystery/MysteryAnswers.java
//SOURCES ../lib/teaching/mystery/MysteryConsole.java
//SOURCES ../lib/teaching/mystery/MysteryFacts.java
//SOURCES ../lib/teaching/mystery/MysteryFault.java
//SOURCES ../lib/teaching/mystery/MysteryPrompt.java
//SOURCES ../lib/teaching/mystery/MysteryWording.java
//SOURCES ../lib/teaching/mystery/Question.java
//SOURCES ../lib/teaching/mystery/Remedy.java
