/** What each kind of client may do, on real servers with TLS. */
package dev.understudy.endtoend.access;
