/**
 * Servers that the appliance starts: an instance that a file in /etc/understudy describes, the server of a container, or the sample pair.
 *
 * <p>This package decides, and a shell script then replaces itself with the server, so that the supervisor keeps its process id.
 * {@link dev.understudy.cli.instance.InstanceFile} is the only parser of instance files.
 */
package dev.understudy.cli.instance;
