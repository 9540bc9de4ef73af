package dev.understudy.pair.protocol;

import dev.understudy.serve.role.RoleStatus;

/** What a server does at the moment, or what is wrong, in words, and what that means for its role. */
record Activity(RoleStatus.Condition condition, String text) {}
