"""Prints src/common/values/collations/weights.ts from the collation elements of ICU 72, which Debian 12 has.

Indexes and views store keys with these weights. Other weights need another `weightsVersion`.
"""
import base64, ctypes as c, functools, json, unicodedata, zlib

i18n, uc = c.CDLL("libicui18n.so.72"), c.CDLL("libicuuc.so.72")
P = c.c_void_p


def call(name, result, *arguments):
    function = getattr(uc if name.startswith("uset") else i18n, name + "_72")
    function.restype = result
    value = function(*arguments, c.byref(c.c_int(0)))
    return P(value) if result is P else value


def utf16(text):
    data = text.encode("utf-16-le")
    return data, len(data) // 2


def texts_of(uset):
    for item in range(call("uset_getItemCount", c.c_int, uset)):
        first, last, buffer = c.c_int(), c.c_int(), c.create_string_buffer(200)
        length = call("uset_getItem", c.c_int, uset, item, c.byref(first), c.byref(last), buffer, 100)
        yield from [buffer.raw[: 2 * length].decode("utf-16-le")] if length else map(chr, range(first.value, last.value + 1))


def elements_of(collator, text):
    """The iterator splits an element with long weights into two halves."""
    iterator, elements = call("ucol_openElements", P, collator, *utf16(text)), []
    while (half := call("ucol_next", c.c_uint32, iterator)) != 0xFFFFFFFF:
        if half & 0xC0 == 0xC0:
            p, s, t = elements.pop()
            elements.append((p | half >> 16, s | half >> 8 & 255, t | half & 0x3F))
        elif half:
            elements.append((half & 0xFFFF0000, half & 0xFF00, (half & 255) << 8))
    call("ucol_closeElements", None, iterator)
    return elements


def contractions_of(collator):
    """Those that begin with a noncharacter only mark where a script begins."""
    uset = call("uset_openEmpty", P)
    call("ucol_getContractionsAndExpansions", None, collator, uset, None, 1)
    return {text for text in texts_of(uset) if len(text) > 1 and text[0] not in "\ufdd0\ufdd1"}


def is_listed(text):
    """Hangul is decomposed. The rare ideographs of the planes 2 and 3 are sorted like unassigned characters."""
    code = ord(text[0])
    return len(text) > 1 or not (0xAC00 <= code <= 0xD7A3 or 0xD800 <= code <= 0xDFFF or 0x20000 <= code < 0xE0000)


def print_entries(entries):
    """Each first code point and first primary weight is the difference to that of the line before."""
    lines, code, primary = [], 0, 0
    for text, elements in sorted(entries.items(), key=lambda entry: (entry[1], entry[0])):
        codes, weights = [ord(each) for each in text], [weight for element in elements for weight in element]
        codes[0], code = codes[0] - code, codes[0]
        if weights:
            weights[0], primary = weights[0] - primary, weights[0]
        lines.append([codes, weights])
    return lines


def packed(value):
    return base64.b64encode(zlib.compress(json.dumps(value, separators=(",", ":")).encode(), 9)).decode()


def groups_of(collator, entries):
    """For a language that puts its script first: the lowest primary weight of each range, and its position."""
    if call("ucol_getReorderCodes", c.c_int, collator, None, 0) == 0:
        return []
    samples = {elements[0][0]: text for text, elements in entries.items() if elements and elements[0][0]}
    compare = lambda one, other: call("ucol_strcoll", c.c_int, collator, *utf16(samples[one]), *utf16(samples[other]))
    ranks = {primary: rank for rank, primary in enumerate(sorted(samples))}
    order = sorted(samples, key=functools.cmp_to_key(compare))
    starts = [each for at, each in enumerate(order) if at == 0 or ranks[each] != ranks[order[at - 1]] + 1]
    return sorted([start, position] for position, start in enumerate(starts))


root = call("ucol_open", P, b"")
characters = [chr(code) for code in range(0xE1000)]
root_entries = {text: elements_of(root, text) for text in [*filter(is_listed, characters), *contractions_of(root)]}
root_entries = {text: each for text, each in root_entries.items() if not each or each[0][0] >> 24 != 0xFE}
tailorings = {}
for at in range(call("ucol_countAvailable", c.c_int)):
    locale = call("ucol_getAvailable", c.c_char_p, at)
    collator = call("ucol_open", P, locale)
    tailored = [*filter(is_listed, texts_of(call("ucol_getTailoredSet", P, collator))), *contractions_of(collator)]
    entries = {text: elements_of(collator, text) for text in tailored}
    entries = {text: each for text, each in entries.items() if root_entries.get(text) != each}
    is_backward, is_shifted, case_first = (call("ucol_getAttribute", c.c_int, collator, each) for each in range(3))
    tailoring = {"entries": print_entries(entries), "groups": groups_of(collator, {**root_entries, **entries})}
    if case_first == 25:
        tailoring["isUpperFirst"] = True
    # These need further rules, or more weights than all other languages together.
    is_left_out = is_backward == 17 or is_shifted == 20 or locale.split(b"_")[0] in (b"ja", b"ko", b"zh", b"yue")
    tailorings[locale.decode().replace("_", "-")] = None if is_left_out else tailoring

plain = {"entries": [], "groups": []}
inherited = lambda name: tailorings.get(name.rpartition("-")[0], plain)
own = {name: each for name, each in tailorings.items() if each != inherited(name)}
print(f"""// Generated by packages/sql/tools/collation-tables.py from the data of ICU (Unicode License). Do not edit.

export const weightsVersion = "icu-72.1";

export const rootWeights: string =
  "{packed(print_entries(root_entries))}";

export const languageWeights: string =
  "{packed(own)}";""")
