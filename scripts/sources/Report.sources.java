// Generated for scripts/Report.java by './jbang format'. Do not edit.
//SOURCES Families.sources.java
//SOURCES MergeLatency.sources.java
//RUNTIME_OPTIONS "-Dkraft-lab.cache=${user.home}/.cache/kraft-lab-aot/${kraft-lab-name:script}.aot"
//RUNTIME_OPTIONS "-XX:DumpLoadedClassList=${user.home}/.cache/kraft-lab-aot/${kraft-lab-name:script}.aot.list"
//RUNTIME_OPTIONS "-XX:SharedArchiveFile=${user.home}/.cache/kraft-lab-aot/${kraft-lab-name:script}.aot"
//RUNTIME_OPTIONS -XX:+VerifySharedSpaces -XX:-PrintWarnings -XX:-AutoCreateSharedArchive
//SOURCES ../lib/analysis/report/LivePage.java
//SOURCES ../lib/analysis/report/PageAccess.java
//SOURCES ../lib/analysis/report/ReportServer.java
//SOURCES ../lib/analysis/report/RunInputs.java
//SOURCES ../lib/analysis/report/RunNames.java
//SOURCES ../lib/core/cli/Terminal.java
//SOURCES ../lib/core/events/PageEvent.java
//SOURCES ../lib/core/os/TcpSockets.java
