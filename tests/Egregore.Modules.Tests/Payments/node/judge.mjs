// Answers each line of JSON with one line: a webhook's signature, or why a request does not fit Stripe's schema.
import Ajv from 'ajv';
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import qs from 'qs';
import Stripe from 'stripe';

// Form data has only strings, so types are coerced.
const ajv = new Ajv({ coerceTypes: true, strict: false, validateFormats: false });
let paths;

for await (const line of createInterface({ input: process.stdin })) {
  const { sign, request, schemaFile } = JSON.parse(line);
  console.log(sign ? Stripe.webhooks.generateTestHeaderString(sign) : check(request, schemaFile));
}

function check({ Method, Path, Form }, schemaFile) {
  // Stripe refuses unknown parameters at every depth.
  const close = (key, value) => (value?.type === 'object' ? { additionalProperties: false, ...value } : value);
  paths ??= JSON.parse(readFileSync(schemaFile, 'utf8'), close).paths;
  const path = Object.keys(paths).find((one) => new RegExp(`^${one.replace(/{\w+}/g, '\\w+')}$`).test(Path));
  const operation = paths[path]?.[Method.toLowerCase()];
  if (!operation) return 'no such operation';
  operation.validate ??= ajv.compile(
    Method === 'GET'
      ? close('', {
          type: 'object',
          properties: Object.fromEntries(operation.parameters.map((one) => [one.name, one.schema])),
        })
      : operation.requestBody.content['application/x-www-form-urlencoded'].schema,
  );
  return operation.validate(qs.parse(Form)) ? '' : ajv.errorsText(operation.validate.errors);
}
