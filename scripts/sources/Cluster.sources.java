// Generated for scripts/Cluster.java by './jbang format'. Do not edit.
//SOURCES EmbeddedCluster.sources.java
//SOURCES LogExplainer.sources.java
//RUNTIME_OPTIONS "-Dkraft-lab.cache=${user.home}/.cache/kraft-lab-aot/${kraft-lab-name:script}.aot"
//RUNTIME_OPTIONS "-XX:DumpLoadedClassList=${user.home}/.cache/kraft-lab-aot/${kraft-lab-name:script}.aot.list"
//RUNTIME_OPTIONS "-XX:SharedArchiveFile=${user.home}/.cache/kraft-lab-aot/${kraft-lab-name:script}.aot"
//RUNTIME_OPTIONS -XX:+VerifySharedSpaces -XX:-PrintWarnings -XX:-AutoCreateSharedArchive
//SOURCES ../lib/cluster/embedded/ClusterStatus.java
//SOURCES ../lib/cluster/embedded/HiddenFaults.java
//SOURCES ../lib/cluster/embedded/NodeLog.java
//SOURCES ../lib/core/cli/FilePart.java
//SOURCES ../lib/core/cli/LineLimitStream.java
//SOURCES ../lib/core/cli/NamedCluster.java
//SOURCES ../lib/core/cli/PipeLimitStream.java
//SOURCES ../lib/core/cli/TextFile.java
//SOURCES ../lib/options/cluster/BrokerPropertyOption.java
//SOURCES ../lib/options/cluster/ClusterOptions.java
//SOURCES ../lib/options/cluster/NodesFolder.java
