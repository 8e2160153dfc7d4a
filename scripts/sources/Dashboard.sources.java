// Generated for scripts/Dashboard.java by './jbang format'. Do not edit.
//SOURCES Report.sources.java
//SOURCES NodeControl.sources.java
//SOURCES LocalCluster.sources.java
//SOURCES Watcher.sources.java
//SOURCES ../Report.java
//SOURCES ../lib/analysis/report/ClusterOverview.java
//SOURCES ../lib/analysis/report/ClusterView.java
//SOURCES ../lib/analysis/report/LiveCluster.java
//SOURCES ../lib/cluster/embedded/HiddenFaults.java
//SOURCES ../lib/cluster/health/TopicDetails.java
//SOURCES ../lib/core/cli/EventSink.java
//SOURCES ../lib/core/cli/NamedCluster.java
//SOURCES ../lib/core/connection/RoundTrip.java
//SOURCES ../lib/core/events/LeaderEvent.java
//SOURCES ../lib/options/cluster/NodesFolder.java
//SOURCES ../lib/steps/watchisr/IsrEvents.java
