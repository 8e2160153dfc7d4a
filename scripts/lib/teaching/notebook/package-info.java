/** Writes Markdown and Jupyter notebooks with charts. */
package scripts.lib.teaching.notebook;
