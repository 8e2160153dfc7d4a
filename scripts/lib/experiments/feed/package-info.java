/** Feeds an application its input, through Kafka topics or HTTP requests. */
package scripts.lib.experiments.feed;
