package dev.understudy.pair.register;

import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/** An element in the output of a Pacemaker tool. Missing elements and attributes read as empty. */
record XmlElement(String name, Map<String, String> attributes, List<XmlElement> children) {
    /** Returns a parent of all top-level elements. */
    static XmlElement parse(String xml) throws IOException {
        try {
            XMLStreamReader reader = XMLInputFactory.newDefaultFactory().createXMLStreamReader(new StringReader("<output>" + xml + "</output>"));
            reader.nextTag();
            return read(reader);
        } catch (XMLStreamException e) {
            throw new IOException("Pacemaker's output is not XML: " + e.getMessage().replace('\n', ' '), e);
        }
    }

    private static XmlElement read(XMLStreamReader reader) throws XMLStreamException {
        XmlElement element = new XmlElement(reader.getLocalName(), new HashMap<>(), new ArrayList<>());
        for (int i = 0; i < reader.getAttributeCount(); i++) {
            element.attributes.put(reader.getAttributeLocalName(i), reader.getAttributeValue(i));
        }
        while (reader.next() != XMLStreamConstants.END_ELEMENT) {
            if (reader.isStartElement()) {
                element.children.add(read(reader));
            }
        }
        return element;
    }

    /** The descendants with this name, in document order. */
    List<XmlElement> all(String wanted) {
        List<XmlElement> found = new ArrayList<>();
        for (XmlElement child : children) {
            if (child.name.equals(wanted)) {
                found.add(child);
            }
            found.addAll(child.all(wanted));
        }
        return found;
    }

    XmlElement first(String wanted) {
        return all(wanted).stream().findFirst().orElseGet(() -> new XmlElement(wanted, Map.of(), List.of()));
    }

    String get(String attribute) {
        return attributes.getOrDefault(attribute, "");
    }

    boolean is(String attribute) {
        return PacemakerValues.isTrue(get(attribute));
    }

    long number(String attribute) {
        return get(attribute).isEmpty() ? 0 : Long.parseLong(get(attribute));
    }
}
