#!/bin/sh
# Says in plain words that a server has no memory left, where it wrote before and in its log file. Its JVM runs this, and ends afterwards.
#
# usage: out-of-memory.sh PID
set -u
process=/proc/$1
name=$(tr '\0' '\n' < "$process/cmdline" | sed -n 's/^-Dunderstudy.program=//p')
held=$(sed -n 's/^VmRSS:[[:space:]]*\([0-9]*\)[0-9]\{3\} kB$/\1/p' "$process/status")
message="$name has no memory left at $held MB and is exiting. By default, the Java heap is limited to 35% of the host's memory, or 70% of the \
server's own cgroup limit. To raise it, set UNDERSTUDY_JVM_OPTIONS=-Xmx8g or, for an instance, add a line such as -J-Xmx8g to its file in /etc/understudy."
echo "$message" >&2
for file in "$process"/fd/*; do
    file=$(readlink "$file")
    case $file in *.log) echo "$(date -u +%Y-%m-%dT%H:%M:%S.%3NZ)|00000|memory|EMER|$message" >> "$file" ;; esac
done
