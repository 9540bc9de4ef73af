package dev.understudy.server.http;

import dev.understudy.base.vlog.NumberText;
import dev.understudy.serve.role.RoleChange;
import java.util.List;

/** What this server was for a database over time: a bar of which each part has the colour of a role, and the latest changes in words. */
final class RoleTimeline {
    private static final int WIDTH = 1000;
    private static final int EVENTS_SHOWN = 8;

    private RoleTimeline() {
    }

    /** @param changes oldest first */
    static void draw(List<RoleChange> changes, long nowMs, Html to) {
        if (changes.isEmpty()) {
            return;
        }
        long startMs = changes.getFirst().timeMs();
        double scale = WIDTH / (double) Math.max(1, nowMs - startMs);
        to.add("<h3>This server's role over time</h3>"
                + "<svg class=\"timeline\" viewBox=\"0 0 %s 20\" preserveAspectRatio=\"none\" role=\"img\" aria-label=\"roles over time\">", WIDTH);
        for (int i = 0; i < changes.size(); i++) {
            RoleChange change = changes.get(i);
            long endMs = i + 1 < changes.size() ? changes.get(i + 1).timeMs() : nowMs;
            to.add("<rect class=\"%s\" x=\"%s\" width=\"%s\" height=\"20\"><title>%s for %s</title></rect>", change.role(),
                    Math.round((change.timeMs() - startMs) * scale), Math.max(1, Math.round((endMs - change.timeMs()) * scale)), change.role(),
                    NumberText.age(endMs - change.timeMs()));
        }
        to.add("</svg><div class=\"axis\"><span>%s ago</span><span>now</span></div><ol class=\"events\">", NumberText.age(nowMs - startMs));
        // What came before the last and says nothing of its own was on the way to it.
        List<RoleChange> told = changes.reversed().stream().filter(change -> change == changes.getLast() || !change.reason().isEmpty())
                .limit(EVENTS_SHOWN).toList();
        for (RoleChange change : told) {
            to.add("<li><time>%s</time> <b class=\"%s\">%s</b> %s", NumberText.time(change.timeMs()), change.role(),
                    change.role(), change.reason());
            if (change.epoch().number() > 0) {
                to.add(" <small>epoch %s</small>", change.epoch().number());
            }
            to.add("</li>");
        }
        to.add("</ol>");
    }
}
