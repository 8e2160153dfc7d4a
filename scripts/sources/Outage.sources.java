// Generated for scripts/lib/analysis/outage/Outage.java by './jbang format'. Do not edit.
//SOURCES FaultTimeline.sources.java
//FILES outage-messages.properties=../lib/analysis/outage/outage-messages.properties
//FILES outage-messages_ru.properties=../lib/analysis/outage/outage-messages_ru.properties
//SOURCES ../lib/analysis/outage/Division.java
//SOURCES ../lib/analysis/outage/Gap.java
//SOURCES ../lib/analysis/outage/GroupOutage.java
//SOURCES ../lib/analysis/outage/Moment.java
//SOURCES ../lib/analysis/outage/Outage.java
//SOURCES ../lib/analysis/outage/OutageObjective.java
//SOURCES ../lib/analysis/outage/Range.java
//SOURCES ../lib/analysis/outage/Wait.java
//SOURCES ../lib/checks/verdict/Result.java
//SOURCES ../lib/core/events/EventFields.java
//SOURCES ../lib/core/writes/Stall.java
