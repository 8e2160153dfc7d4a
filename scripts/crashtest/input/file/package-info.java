/** Reads the files of --input-file and --preload. */
package scripts.crashtest.input.file;
