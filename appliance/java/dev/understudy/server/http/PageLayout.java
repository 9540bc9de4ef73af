package dev.understudy.server.http;

import dev.understudy.base.memory.Reservation;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * What the pages for people have in common. A page is made here whole, and works as it is; a small script asks for its body again and again
 * ({@code part}), and puts what has changed in the place of what was there.
 */
final class PageLayout {
    private static final String HEAD = "<!doctype html><html lang=\"en\"><head><meta charset=\"utf-8\"><meta name=\"viewport\" "
            + "content=\"width=device-width,initial-scale=1\"><meta name=\"color-scheme\" content=\"light dark\"><title>%s</title>"
            + "<link rel=\"icon\" href=\"data:,\"><link rel=\"stylesheet\" href=\"/page.css\">";

    private PageLayout() {
    }

    /** The script and the style sheet. */
    static Map<String, Route> files() {
        return Map.of("/page.css", file("page.css", "text/css; charset=utf-8"), "/page.js", file("page.js", "text/javascript; charset=utf-8"));
    }

    private static Route file(String name, String type) {
        try (InputStream file = PageLayout.class.getResourceAsStream(name)) {
            HttpAnswer answer = new HttpAnswer(HttpAnswer.OK, type, file.readAllBytes());
            return new Route(false, question -> answer);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Makes a page of a refusal, with what to do about it. It does not ask again by itself, as a browser would ask for the token each time. */
    static HttpAnswer refusal(HttpAnswer refusal) {
        Html html = new Html(Reservation.unlimited()).add(HEAD, "Understudy")
                .add("</head><body><main><header id=\"top\"><h1><a href=\"/\">Understudy</a></h1></header><section>");
        if (refusal.status() == HttpAnswer.UNAUTHORIZED) {
            html.add("<h2>This page needs the token</h2><p>It is in the file that the server's option <code>--http-token</code> names. "
                    + "The browser asks for it as a password, and any user name will do.</p><p><a href=\"\">Try again</a></p>");
        } else {
            html.add("<h2>This page needs a token, and the server has none</h2><p>It requires a token, or a client "
                    + "certificate that <code>--http-reader</code> names. Create a token file that the server's user can read, and restart the server "
                    + "with this option:</p>"
                    + "<pre>(umask 077; openssl rand -hex 32 &gt; /etc/openvswitch/http-token)\novsdb-server … --http-token=/etc/openvswitch/http-token</pre>"
                    + "<p>The browser then asks for the token as a password, and any user name will do.</p>");
        }
        return html(refusal.status(), html.add("</section></main></body></html>"));
    }

    /** Makes a page of what writes its body, or the body alone when that is asked for. */
    static HttpAnswer page(String title, PageQuery question, BiConsumer<PageQuery, Html> body) {
        Html html = new Html(question.memory());
        if (question.get("part") == null) {
            html.add(HEAD, title).add("<script src=\"/page.js\" defer></script></head><body>"
                    + "<p id=\"lost\" hidden><span></span> since <b></b>. This page is out of date.</p><main>");
            body.accept(question, html);
            html.add("</main></body></html>");
        } else {
            body.accept(question, html);
        }
        return html(HttpAnswer.OK, html);
    }

    private static HttpAnswer html(int status, Html page) {
        return new HttpAnswer(status, "text/html; charset=utf-8", page.bytes());
    }
}
