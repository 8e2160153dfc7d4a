/**
 * Describes a running application through interfaces, and decides how long to wait for it. Nothing here needs Kafka.
 */
package scripts.crashtest.app;
