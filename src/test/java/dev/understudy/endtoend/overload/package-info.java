/**
 * No client can kill or starve a server. These tests run server processes with small heaps, and use only their sockets. They assert order and progress,
 * never a duration. {@code -Dunderstudy.overload.heap=MIB} overrides every heap size, which shows whether a failure is due to memory.
 */
package dev.understudy.endtoend.overload;
