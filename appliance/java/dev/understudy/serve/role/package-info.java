/**
 * The vocabulary of roles that every service model shares: who is active in which epoch, who is in sync, and how clients are served.
 *
 * <p>Pairs and clusters fill these values in, and transactions, health, status and metrics read them. They decide nothing and read no clock, and they must
 * not know how any service model arrives at them.
 */
package dev.understudy.serve.role;
