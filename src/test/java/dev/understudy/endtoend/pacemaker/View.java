package dev.understudy.endtoend.pacemaker;

import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;

/**
 * What Pacemaker says at a moment.
 *
 * @param online the nodes that take part
 * @param promoted the nodes on which a server is active
 * @param unpromoted the nodes on which a server is a backup
 * @param promotable the nodes whose server may be promoted, by its score
 * @param pending whether something is under way
 */
public record View(Set<String> online, Set<String> promoted, Set<String> unpromoted, Set<String> promotable, boolean pending) {
    private static final String SCORE = "master-server";

    /** @param text what {@code crm_mon --output-as=xml --show-node-attributes} prints */
    public static View of(String text) throws IOException {
        Document document;
        try {
            document = DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(new InputSource(new StringReader(text)));
        } catch (ParserConfigurationException | SAXException e) {
            throw new IOException(text, e);
        }
        View view = new View(new HashSet<>(), new HashSet<>(), new HashSet<>(), new HashSet<>(),
                elements(document, "resource").stream().anyMatch(resource -> resource.hasAttribute("pending")));
        for (Element node : elements(document, "node")) {
            if ("true".equals(node.getAttribute("online"))) {
                view.online.add(node.getAttribute("name"));
            }
        }
        for (Element resource : elements(document, "resource")) {
            Set<String> nodes = switch (resource.getAttribute("role")) {
                case "Promoted" -> view.promoted;
                case "Unpromoted" -> view.unpromoted;
                default -> new HashSet<>();
            };
            elements(resource, "node").forEach(node -> nodes.add(node.getAttribute("name")));
        }
        for (Element attribute : elements(document, "attribute")) {
            String value = attribute.getAttribute("value");
            if (SCORE.equals(attribute.getAttribute("name")) && !value.startsWith("-") && !"0".equals(value)) {
                view.promotable.add(((Element) attribute.getParentNode()).getAttribute("name"));
            }
        }
        return view;
    }

    private static List<Element> elements(Document document, String name) {
        return elements(document.getDocumentElement(), name);
    }

    private static List<Element> elements(Element parent, String name) {
        NodeList found = parent.getElementsByTagName(name);
        List<Element> elements = new ArrayList<>();
        for (int i = 0; i < found.getLength(); i++) {
            elements.add((Element) found.item(i));
        }
        return elements;
    }
}
