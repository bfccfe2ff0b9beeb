// Java's serialization, by chapter 6 of the Java Object Serialization Specification.
// A stream describes its classes, so none has to be loaded.
import { escape } from '../core/bytes.js';
import { ByteReader } from './byte-reader.js';

/** @import { NumberType, Plain } from './byte-reader.js' */

const NULL = 0x70,
  REFERENCE = 0x71,
  CLASS_DESCRIPTION = 0x72,
  OBJECT = 0x73,
  STRING = 0x74,
  ARRAY = 0x75,
  CLASS = 0x76;
const BLOCK = 0x77,
  END_OF_BLOCKS = 0x78,
  LONG_BLOCK = 0x7a,
  LONG_STRING = 0x7c,
  PROXY_DESCRIPTION = 0x7d,
  ENUM = 0x7e;
const FIRST_HANDLE = 0x7e0000;
const WRITES_OWN_DATA = 0x01 | 0x04; // writeObject, or Externalizable
/** @type {Partial<Record<string, NumberType>>} */
const PRIMITIVES = { B: 'Int8', S: 'Int16', I: 'Int32', F: 'Float32', D: 'Float64' };
const MAX_REPEATED_CHARACTERS = 200;

class ClassDescription {
  name = 'proxy';
  flags = 0;
  /** @type {{ code: string, name: string }[]} */
  fields = [];
  /** @type {ClassDescription | null} */
  parent = null;
}

/**
 * Decodes the first object of a stream into plain values, or throws.
 *
 * @param {Bytes} bytes
 * @returns {Plain}
 */
export function readJavaObject(bytes) {
  const input = new ByteReader(bytes.slice(4));
  /** @type {(Plain | ClassDescription)[]} */
  const handles = [];
  const name = () => input.text(input.number('Uint16'));
  /** @type {<T extends Plain | ClassDescription>(value: T) => T} */
  const register = (value) => (handles.push(value), value);
  const content = () => input.repeat(1, readContent)[0];

  /** @returns {Plain} */
  function readContent() {
    switch (input.number('Uint8')) {
      case NULL:
        return null;
      case REFERENCE:
        return repeated(referenced());
      case STRING:
        return register(name());
      case LONG_STRING:
        return register(input.text(Number(input.long('BigInt64'))));
      case CLASS:
        return register(`class ${requiredDescription().name}`);
      case BLOCK:
        return { block: escape(input.bytes(input.number('Uint8'))) };
      case LONG_BLOCK:
        return { block: escape(input.bytes(input.number('Int32'))) };
      case ENUM:
        return instance(content);
      case ARRAY:
        return instance(array);
      case OBJECT:
        return instance(object);
      default:
        throw new RangeError('the type code is unknown');
    }
  }

  function referenced() {
    const target = handles[input.number('Int32') - FIRST_HANDLE];
    if (target === undefined) throw new RangeError('a reference has no target');
    return target;
  }

  /**
   * Only small values are repeated: objects may form cycles, or multiply the output.
   *
   * @param {Plain | ClassDescription} value
   */
  const repeated = (value) =>
    typeof value === 'object' || String(value).length > MAX_REPEATED_CHARACTERS
      ? '(shown above)'
      : value;

  /** @param {(type: ClassDescription) => Plain} read */
  function instance(read) {
    const type = requiredDescription();
    const handle = handles.push({}) - 1;
    return (handles[handle] = read(type));
  }

  function requiredDescription() {
    const type = description();
    if (!type) throw new RangeError('a class description is missing');
    return type;
  }

  /** @returns {ClassDescription | null} */
  function description() {
    const code = input.number('Uint8');
    if (code === NULL) return null;
    const target = code === REFERENCE && referenced();
    if (target instanceof ClassDescription) return target;
    const type = register(new ClassDescription());
    if (code === CLASS_DESCRIPTION) {
      type.name = name().slice(0, MAX_REPEATED_CHARACTERS);
      input.bytes(8); // serialVersionUID
      type.flags = input.number('Uint8');
      type.fields = input.repeat(input.number('Uint16'), field);
    } else if (code === PROXY_DESCRIPTION) {
      input.repeat(input.number('Int32'), name);
    } else {
      throw new RangeError('a class description is missing');
    }
    ownData();
    [type.parent] = input.repeat(1, description);
    return type;
  }

  function field() {
    const declared = { code: input.bytes(1), name: name().slice(0, MAX_REPEATED_CHARACTERS) };
    if ('L['.includes(declared.code)) content(); // the name of the field's class
    return declared;
  }

  /** @param {string} code */
  function value(code) {
    if (code === 'Z') return input.number('Uint8') !== 0;
    if (code === 'C') return String.fromCharCode(input.number('Uint16'));
    if (code === 'J') return input.long('BigInt64');
    const primitive = PRIMITIVES[code];
    return primitive ? input.number(primitive) : content();
  }

  /** @param {ClassDescription} type */
  function array(type) {
    const length = input.number('Int32');
    return type.name === '[B'
      ? escape(input.bytes(length))
      : input.repeat(length, () => value(type.name[1]));
  }

  function ownData() {
    const items = [];
    while (input.peek() !== END_OF_BLOCKS) items.push(content());
    input.bytes(1);
    return items;
  }

  /**
   * The fields of a class, after those of its superclasses, as pairs.
   *
   * @param {ClassDescription | null} type
   * @returns {[string, Plain][]}
   */
  function fieldsOf(type) {
    if (!type) return [];
    const [inherited] = input.repeat(1, () => fieldsOf(type.parent));
    /** @type {[string, Plain][]} */
    const declared = input.repeat(type.fields.length, (i) => [
      type.fields[i].name,
      value(type.fields[i].code),
    ]);
    const data = type.flags & WRITES_OWN_DATA ? ownData() : [];
    if (data.length) declared.push(['@data', data]);
    return [...inherited, ...declared];
  }

  /** @param {ClassDescription} type */
  const object = (type) =>
    simplified(type.name, { '@class': type.name, ...Object.fromEntries(fieldsOf(type)) });

  return content();
}

/**
 * Shows the JDK's boxes and common collections as their content.
 *
 * @param {string} type
 * @param {Record<string, Plain>} object
 * @returns {Plain}
 */
function simplified(type, object) {
  const data = Array.isArray(object['@data']) ? object['@data'] : [];
  const items = data.filter((item) => !(item instanceof Object && 'block' in item));
  if (/^java\.lang\.(Integer|Long|Short|Byte|Double|Float|Boolean|Character)$/.test(type))
    return object.value ?? object;
  if (/^java\.util\.(ArrayList|LinkedList|ArrayDeque|(Linked)?HashSet)$/.test(type)) return items;
  if (
    /^java\.util\.((Linked)?HashMap|TreeMap)$/.test(type) &&
    items.every((item, i) => i % 2 || typeof item !== 'object')
  ) {
    return Object.fromEntries(items.flatMap((item, i) => (i % 2 ? [] : [[item, items[i + 1]]])));
  }
  return object;
}
