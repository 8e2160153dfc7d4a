//JAVA 25+
//SOURCES ../CreateTopic.java ../PerfTest.java ../FindController.java
//SOURCES ../KillNode.java ../WatchIsr.java ../ResilientProducer.java
//MAIN scripts.FindController

package scripts.all;

/**
 * The launcher's build of the standalone scripts, from their own files. Most people use several of them, and building
 * all six together takes as long as building two separately. The launcher replaces the main class.
 */
final class StandaloneScripts {
    private StandaloneScripts() {}
}
