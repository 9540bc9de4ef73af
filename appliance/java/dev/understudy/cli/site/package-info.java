/**
 * {@code understudy apply}: makes this host match a site file. {@link dev.understudy.cli.site.SiteFile} reads the file,
 * {@link dev.understudy.cli.site.HostPlanner} compares it with the host, and the resulting {@link dev.understudy.cli.site.Plan} is printed or executed.
 *
 * <p>Invariants: planning changes nothing. No step deletes a file that can hold data. An empty database becomes a new cluster or an active server only
 * after every other server has answered that it has no data; silence is no evidence. Servers never read the site file, and nothing imports this package.
 */
package dev.understudy.cli.site;
