-- The signed uploads of listed assets and their originals, in base64, for a game that is restored to an earlier time.
CREATE TABLE payment_asset (short_id text PRIMARY KEY, author text NOT NULL, upload text NOT NULL);

-- Every reference that has ever credited a manual deposit, as its letters and digits in lower case.
CREATE TABLE payment_reference (reference text PRIMARY KEY, deposit text NOT NULL);
