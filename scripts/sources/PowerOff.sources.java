// Generated for scripts/PowerOff.java by './jbang format'. Do not edit.
//SOURCES NodeControl.sources.java
//SOURCES LocalCluster.sources.java
//SOURCES ../lib/core/cli/NamedCluster.java
//SOURCES ../lib/core/connection/KafkaSettings.java
//SOURCES ../lib/faults/power/CutSettings.java
//SOURCES ../lib/faults/power/DiskCut.java
//SOURCES ../lib/faults/power/DyingNode.java
//SOURCES ../lib/faults/power/FlushPolicy.java
//SOURCES ../lib/faults/power/PowerCut.java
//SOURCES ../lib/faults/power/Unsynced.java
//SOURCES ../lib/faults/power/UnsyncedLog.java
//SOURCES ../lib/options/cluster/CutOptions.java
//SOURCES ../lib/options/cluster/NodesFolder.java
//SOURCES ../lib/steps/killnode/ForecastEvent.java
