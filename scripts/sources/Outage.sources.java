// Generated for scripts/lib/analysis/outage/Outage.java by './jbang format'. Do not edit.
//SOURCES FaultTimeline.sources.java
//FILES outage-messages.properties=../lib/analysis/outage/outage-messages.properties
//FILES outage-messages_ru.properties=../lib/analysis/outage/outage-messages_ru.properties
//SOURCES ../lib/analysis/outage/Gap.java
//SOURCES ../lib/analysis/outage/GroupOutage.java
//SOURCES ../lib/analysis/outage/Outage.java
//SOURCES ../lib/analysis/outage/OutageStream.java
//SOURCES ../lib/analysis/outage/Recovery.java
//SOURCES ../lib/analysis/outage/SendTimes.java
//SOURCES ../lib/clients/group/GroupEvent.java
//SOURCES ../lib/core/cli/FilePart.java
//SOURCES ../lib/core/cli/LineLimitStream.java
//SOURCES ../lib/core/cli/PipeLimitStream.java
//SOURCES ../lib/core/cli/TextFile.java
//SOURCES ../lib/core/events/EventFields.java
//SOURCES ../lib/core/events/EventReader.java
//SOURCES ../lib/core/util/JsonText.java
