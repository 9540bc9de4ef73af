/**
 * What users do on machines of their own, which {@code src/test/bin/own-machine} makes of this one: the packages for Debian and Red Hat are installed and used
 * by the shell scripts in {@code src/test/packages}, and the commands of the manual are typed as its pages have them.
 */
package dev.understudy.endtoend.packages;
