/** The sources of create-topic, which creates topics and waits until a producer can use them. */
package scripts.lib.steps.createtopic;
